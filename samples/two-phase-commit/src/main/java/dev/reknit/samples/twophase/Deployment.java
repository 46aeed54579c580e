package dev.reknit.samples.twophase;

import java.io.IOException;
import java.nio.file.Path;

/** The processes of the shop and the broker, which can be killed and started again. */
final class Deployment implements AutoCloseable {
    private final Path folder;
    private final String ordersUrl;
    private final String paymentsUrl;
    private final String brokerPort;
    private Child broker;
    private Child shop;

    /** Starts the shop and the broker, which keep their files in the given folder. */
    Deployment(Path folder, String ordersUrl, String paymentsUrl) throws IOException {
        this.folder = folder;
        this.ordersUrl = ordersUrl;
        this.paymentsUrl = paymentsUrl;
        broker = startBroker(folder, "0");
        brokerPort = broker.readLine();
        shop = startShop();
    }

    private static Child startBroker(Path folder, String port) throws IOException {
        return new Child(BrokerProcess.class.getName(), folder.resolve("broker").toString(), port);
    }

    private Child startShop() throws IOException {
        return new Child(
                "-Dreknit.store.default.folder=" + folder.resolve("objects"),
                "-Dreknit.jdbc.commitTimeout=5s",
                ShopProcess.class.getName(),
                folder.resolve("narayana").toString(),
                ordersUrl,
                paymentsUrl,
                "tcp://127.0.0.1:" + brokerPort);
    }

    /** Makes a sale, and returns its outcome. */
    String sell(int order) throws IOException {
        return shop.ask("sell " + order);
    }

    /** Begins a sale, and returns when its commit has paused at a step. */
    void sellUntil(int order, Step step) throws IOException {
        String answer = shop.ask("sell " + order + " " + step);
        if (!answer.equals("paused")) {
            throw new IOException("Sale " + order + " ended before " + step + ": " + answer);
        }
    }

    /** Continues the paused sale, and returns its outcome. */
    String resume() throws IOException {
        return shop.ask("resume");
    }

    /** Returns the shop's {@link Audit} after a recovery. */
    String audit() throws IOException {
        return shop.ask("audit");
    }

    void crashShop() throws IOException {
        shop.kill();
        shop = startShop();
    }

    void crashBroker() throws IOException {
        broker.kill();
        broker = startBroker(folder, brokerPort);
        String _ = broker.readLine();
    }

    @Override
    public void close() {
        shop.kill();
        broker.kill();
    }
}
