package dev.reknit.stops;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.reknit.launcher.ChildJvm;
import dev.reknit.runtime.Reknit;
import dev.reknit.runtime.durable.Checkpoints;
import dev.reknit.runtime.event.CheckpointEvent;
import dev.reknit.runtime.store.Stores;
import dev.reknit.stops.Traffic.Kind;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A stop beside calls that hang ends by itself, and loses no call that has returned on another object. */
@Tag("integration")
@Timeout(value = 30, unit = TimeUnit.MINUTES)
class HangingStopsTest {
    private static final int IDLE_CARTS = 50;

    /** Each stop waits for five seconds, so several applications run at once. */
    private static final int APPLICATIONS = Boolean.getBoolean("reknit.slow") ? 15 : 3;

    private static final int ROUNDS = Boolean.getBoolean("reknit.slow") ? 5 : 1;

    @TempDir
    Path folder;

    @Test
    void stopsBesideTrafficAndHangingCalls_loseNoCall() {
        long seed = Long.getLong("reknit.seed", System.nanoTime());
        System.out.println("-Dreknit.seed=" + seed);
        Random seeds = new Random(seed);
        for (int round = 0; round < ROUNDS; round++) {
            List<CompletableFuture<Void>> stops = new ArrayList<>();
            for (int i = 0; i < APPLICATIONS; i++) {
                Path store = folder.resolve("store" + round + "-" + i);
                Random random = new Random(seeds.nextLong());
                stops.add(Application.start(() -> stopBesideTraffic(store, random)));
            }
            stops.forEach(CompletableFuture::join);
        }
    }

    private static void stopBesideTraffic(Path store, Random random) {
        try (Application application = new Application("folder=" + store)) {
            int calls = 1 + random.nextInt(10);
            Traffic traffic = new Traffic();
            try (HangingCalls hanging = new HangingCalls();
                    traffic) {
                traffic.start(random, EnumSet.complementOf(EnumSet.of(Kind.WORKFLOW)));
                traffic.awaitProgress();
                for (int i = 0; i < calls; i++) {
                    Cart cart = Cart.get("hanging" + i);
                    cart.add("tea");
                    var unused = hanging.start(cart::checkout);
                }
                if (random.nextBoolean()) {
                    Reknit.shutdown();
                } else {
                    Stores.of(application.environment).close(Stores.DEFAULT);
                }
            }
            Reknit.shutdown(); // A late call may have reopened the store.
            Application.verify(store);
            traffic.assertStored();
            for (int i = 0; i < calls; i++) {
                assertThat(Cart.get("hanging" + i).lines()).containsExactly("tea");
            }
        }
    }

    /** Has some calls hang on changed objects, changes other objects, and waits to be stopped. */
    static final class Shop {
        public static void main(String[] arguments) {
            var unusedListener = Reknit.addListener(event -> {
                if (event instanceof CheckpointEvent.Failed failed) {
                    System.out.println(failed.failure());
                }
            });
            HangingCalls hanging = new HangingCalls();
            for (int i = 0; i < Integer.parseInt(arguments[0]); i++) {
                Cart cart = Cart.get("hanging" + i);
                cart.add("tea");
                cart.note("milk");
                var unusedCall = hanging.start(cart::checkout);
            }
            for (int i = 0; i < IDLE_CARTS; i++) {
                Cart.get("idle" + i).note("tea");
            }
            var unusedCheckpoint = Checkpoints.request(Cart.get("hanging0")); // As its idle timer would.
            System.out.println("ready");
            new CompletableFuture<>().join();
        }
    }

    private Process startShop(int hangingCalls) throws IOException {
        Process shop = ChildJvm.java()
                .options("-Dreknit.store.default.folder=" + folder.resolve("store"))
                .main(Shop.class, hangingCalls)
                .redirectErrorStream(true)
                .start();
        assertThat(shop.inputReader().lines().anyMatch("ready"::equals)).isTrue();
        return shop;
    }

    private void assertIdleCartsAreStored() {
        try (Application restarted = new Application("folder=" + folder.resolve("store"))) {
            for (int i = 0; i < IDLE_CARTS; i++) {
                assertThat(Cart.get("idle" + i).lines()).as("idle" + i).containsExactly("tea");
            }
            assertThat(Cart.get("hanging0").lines()).startsWith("tea").doesNotContain("paid");
        }
    }

    @Test
    void sigtermBesideTenHangingCalls_endsTheProcess_andSavesTheOthers() throws Exception {
        Process shop = startShop(10);
        try (BufferedReader output = shop.inputReader()) {
            long began = System.nanoTime();
            ChildJvm.signal(shop, "TERM");

            // Ten waits of five seconds would take longer.
            assertThat(shop.waitFor(45, TimeUnit.SECONDS))
                    .as("the process ends")
                    .isTrue();
            System.out.println("The process has ended after " + Duration.ofNanos(System.nanoTime() - began));
            assertThat(output.lines()).anyMatch(each -> each.contains("still running") && each.contains("checkout"));
        } finally {
            shop.destroyForcibly().waitFor();
        }
        assertIdleCartsAreStored();
    }

    @Test
    void killBesideAHangingCall_losesNoChangeOfAnIdleObject() throws Exception {
        Process shop = startShop(1);
        try {
            String store = folder.resolve("store").toString();
            await().atMost(Duration.ofSeconds(60))
                    .pollInterval(Duration.ofSeconds(1))
                    .until(() -> Application.command(0, "list", store)
                                    .lines()
                                    .filter(each -> each.contains("idle"))
                                    .count()
                            == IDLE_CARTS);

            assertThat(Application.command(0, "status", "--json", String.valueOf(shop.pid())))
                    .contains("hanging0");
        } finally {
            shop.destroyForcibly().waitFor();
        }
        assertIdleCartsAreStored();
    }
}
