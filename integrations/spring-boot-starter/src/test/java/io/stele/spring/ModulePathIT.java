package io.stele.spring;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.client.SteleClient;
import io.stele.harness.Program;
import io.stele.testkit.EmbeddedStele;
import io.stele.testkit.SteleExtension;
import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** A modular application needs one {@code requires}, which gives it Spring and the client too. Runs on the jars. */
@Tag("slow")
@EnabledIfSystemProperty(named = "starter.jar", matches = ".+")
@ExtendWith(SteleExtension.class)
final class ModulePathIT {
    private static final String JARS = "(stele-(client|protocol|transport)|agrona|micrometer-(commons|observation)"
            + "|snakeyaml|spring-(boot|boot-autoconfigure|core|context|beans|aop|expression|jcl|cloud-context))"
            + "-\\d.*jar";
    private static final String MAIN = """
            package app;

            import io.stele.client.SteleClient;
            import org.springframework.boot.SpringApplication;
            import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
            import org.springframework.boot.context.properties.*;

            @EnableAutoConfiguration
            @EnableConfigurationProperties(Main.Shop.class)
            public class Main {
                static final java.io.PrintStream OUT = System.out;

                @ConfigurationProperties("shop")
                public static class Shop {
                    private volatile int size;
                    public int getSize() { return size; }
                    public void setSize(int value) { size = value; }
                }

                public static void main(String[] args) throws Exception {
                    try (var context = SpringApplication.run(Main.class, args)) {
                        Shop shop = context.getBean(Shop.class);
                        int first = shop.size;
                        context.getBean(SteleClient.class).blocking().put("modular/shop.size", "" + (first + 1));
                        while (shop.size == first) {
                            Thread.sleep(10);
                        }
                        OUT.println("sizes " + first + " " + shop.size);
                    }
                }
            }
            """;

    @Test
    void shouldStartAndFollowChanges(EmbeddedStele stele, SteleClient client, @TempDir Path directory)
            throws Exception {
        String modules = Stream.concat(
                        Stream.of(System.getProperty("starter.jar")),
                        Stream.of(System.getProperty("java.class.path").split(File.pathSeparator, -1))
                                .filter(jar ->
                                        Path.of(jar).getFileName().toString().matches(JARS)))
                .collect(Collectors.joining(File.pathSeparator));
        Files.writeString(directory.resolve("module-info.java"), "open module app { requires io.stele.spring; }");
        Files.writeString(directory.resolve("Main.java"), MAIN);
        Program.jdk("javac")
                .in(directory)
                .output("-proc:none", "-p", modules, "-d", "out", "module-info.java", "Main.java");
        client.blocking().put("modular/shop.size", "1");
        String output = Program.jdk("java")
                .in(directory)
                .output(
                        "-XX:TieredStopAtLevel=1",
                        "-p",
                        modules + File.pathSeparator + "out",
                        "-m",
                        "app/app.Main",
                        "--stele.endpoints=" + stele.endpoints(),
                        "--spring.config.import=stele:modular/");
        assertTrue(output.contains("sizes 1 2"), output);
    }
}
