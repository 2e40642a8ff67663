package io.stele.server.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.settings.ClusterConfig;
import io.stele.settings.ConfigException;
import io.stele.settings.ListenUrl;
import java.util.List;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;

class ClusterOptionsTest {
    private static ClusterConfig parse(boolean hasData, String... args) {
        ClusterConfig config =
                CommandLine.populateCommand(new ClusterOptions(), args).toConfig("a", hasData);
        config.checkFor("a");
        return config;
    }

    @Test
    void shouldMatchAHostNameWithTheAdvertisedAddress() {
        ClusterConfig config =
                parse(false, "--listen-peer-urls=http://127.0.0.1:1", "--initial-cluster=a=http://localhost:1");

        assertEquals(List.of(new ListenUrl("localhost", 1)), config.member("a").peerUrls());
    }

    @Test
    void shouldCompareTheInitialUrlsOnlyAtTheFirstStart() {
        String[] converted = {"--listen-peer-urls=https://127.0.0.1:1", "--initial-cluster=a=http://127.0.0.1:1"};

        assertThrows(ConfigException.class, () -> parse(false, converted));
        assertTrue(parse(true, converted).listenPeerUrls().get(0).isTls());
    }

    @Test
    void shouldAdvertiseANewAddressThoughTheInitialClusterHasTheOldOne() {
        String old = "--initial-cluster=a=http://127.0.0.1:1";
        String wildcard = "--listen-peer-urls=http://0.0.0.0:1";
        List<ListenUrl> moved = List.of(new ListenUrl("127.0.0.13", 1));

        assertEquals(
                moved,
                parse(true, old, "--listen-peer-urls=http://127.0.0.13:1").advertisePeerUrls());
        assertEquals(
                moved,
                parse(true, old, wildcard, "--initial-advertise-peer-urls=http://127.0.0.13:1")
                        .advertisePeerUrls());
        assertEquals(
                List.of(new ListenUrl("127.0.0.1", 1)),
                parse(true, old, wildcard).advertisePeerUrls());
    }

    @Test
    void shouldReadTheGateForTheSourceAddress() {
        assertTrue(
                parse(false, "--feature-gates=Other=x, SetMemberLocalAddr=true").dialsFromAdvertised());
        assertTrue(parse(false, "--feature-gates=AllAlpha=true").dialsFromAdvertised());
        assertFalse(parse(false, "--feature-gates=SetMemberLocalAddr=0,AllAlpha=true")
                .dialsFromAdvertised());
        assertFalse(parse(false).dialsFromAdvertised());
        assertEquals(List.of("Other"), FeatureGates.ignored("Other=x,SetMemberLocalAddr=true,"));
        assertEquals(
                "--feature-gates: SetMemberLocalAddr must be true or false, got ''",
                assertThrows(ConfigException.class, () -> parse(false, "--feature-gates=SetMemberLocalAddr"))
                        .getMessage());
    }

    @Test
    void shouldNameTheLimitsOfTheMtu() {
        assertEquals(9000, parse(false, "--peer-mtu=9000").peerMtu());
        assertEquals(
                "--peer-mtu must be between 576 and 16384, got 0",
                assertThrows(ConfigException.class, () -> parse(false, "--peer-mtu=0"))
                        .getMessage());
    }
}
