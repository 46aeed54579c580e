package com.acme.shop;

import static org.assertj.core.api.Assertions.assertThat;

import com.acme.shop.Application.Answer;
import dev.reknit.launcher.ChildJvm;
import dev.reknit.samples.postgres.PostgresServer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The shop with an AOT cache, which is trained as Spring Boot's manual says. */
class CachedShopIT {
    private static final String JAR = "extracted/shop.jar";

    @TempDir
    Path folder;

    private void run(List<String> options, String... command) throws Exception {
        Path log = folder.resolve("log.txt");
        Process process = ChildJvm.java()
                .shortLived(false)
                .options(options)
                .command(List.of(command))
                .directory(folder.toFile())
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
        assertThat(process.waitFor()).as(Files.readString(log)).isZero();
    }

    @ParameterizedTest
    @EnumSource(names = {"AGENT", "BUILD"})
    void cache_keepsThePoliciesAndTheStoredPoints(Way way) throws Exception {
        run(
                List.of("-Djarmode=tools"),
                "-jar",
                way.jar(),
                "extract",
                "--destination",
                "extracted",
                "--application-filename",
                "shop.jar");
        try (PostgresServer postgres = new PostgresServer()) {
            try (Application shop = new Application(way, folder, postgres.url(), JAR, List.of())) {
                assertThat(shop.post("/customers/ann/orders/lamp")).isEqualTo(new Answer(200, "4"));
            }

            run(
                    way.options(),
                    "-XX:AOTCacheOutput=shop.aot",
                    "-Dspring.context.exit=onRefresh",
                    "-Dreknit/trainingRun=temporary",
                    "-jar",
                    JAR,
                    "--spring.datasource.url=" + postgres.url());

            try (Application shop = new Application(
                    way, folder, postgres.url(), JAR, List.of("-XX:AOTMode=on", "-XX:AOTCache=shop.aot"))) {
                shop.failing("collect", 2);
                assertThat(shop.post("/customers/ann/orders/stool")).isEqualTo(new Answer(200, "9"));
                assertThat(shop.calls("collect")).isEqualTo(3);
                assertThat(shop.errors()).doesNotContain("Exception");
            }
        }
    }
}
