package io.stele.admin.systemd;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

class TrialUnitTest {
    private static final String SERVICE = """
            # /usr/lib/systemd/system/stele.service
            [Unit]
            OnFailure=page.service
            [Service]
            Type=notify
            User=stele
            ExecStartPre=-+/opt/stele/bin/stele configure --before-start
            ExecStart=/opt/stele/bin/stele
            Restart=on-failure
            [Install]
            WantedBy=multi-user.target

            # /etc/systemd/system/stele.service.d/host.conf
            [Service]
            ReadWritePaths="-/srv/old"
            Nice=1

            # /etc/systemd/system/stele.service.d/override.conf
            [Service]
            ReadWritePaths=
            EnvironmentFile=/etc/default/%p
            StandardOutput=truncate:/var/log/stele.log
            ExecStartPre=/usr/bin/prepare
            ExecStopPost = /usr/bin/umount \\
                /srv/data
            """;

    @Test
    void shouldKeepTheOperatorsSettingsInTheirOrderButRunNoHookBesideAMember() {
        assertEquals(
                List.of(
                        "User=stele",
                        "ExecStart=/opt/stele/bin/stele",
                        "Nice=1",
                        "ReadWritePaths=/srv/new",
                        "ReadWritePaths=",
                        "EnvironmentFile=/etc/default/stele",
                        "BindReadOnlyPaths=-/run/credentials/stele-trial.service:/run/credentials/stele.service"),
                copiedLines(true));
    }

    @Test
    void shouldRunTheOperatorsPreparationOnAnIdleHost() {
        assertEquals(
                List.of("ExecStart=/opt/stele/bin/stele", "ExecStartPre=/usr/bin/prepare"),
                copiedLines(false).stream()
                        .filter(line -> line.startsWith("Exec"))
                        .toList());
    }

    private static List<String> copiedLines(boolean isBesideMember) {
        List<String> lines = TrialUnit.text(
                        SERVICE, "ReadWritePaths=/srv/new\n", Path.of("/trial"), isBesideMember, Duration.ofSeconds(1))
                .lines()
                .toList();
        return lines.subList(lines.indexOf("[Service]") + 1, lines.indexOf("Type=oneshot"));
    }
}
