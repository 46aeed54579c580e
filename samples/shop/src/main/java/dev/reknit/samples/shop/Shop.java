package dev.reknit.samples.shop;

import dev.reknit.samples.postgres.PostgresServer;
import java.io.IOException;
import java.util.Map;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.core.env.SimpleCommandLinePropertySource;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.web.service.registry.ImportHttpServices;

/**
 * The shop application. The services that it depends on start before it, and the simulated customers start after it.
 */
@SpringBootApplication(proxyBeanMethods = false)
@EnableScheduling
@ImportHttpServices(group = "supplier", types = Supplier.class)
public class Shop {
    /** Takes the arguments of any Spring Boot application, such as {@code --server.port=9000}. */
    public static void main(String[] arguments) throws IOException, InterruptedException {
        SpringApplication shop = new SpringApplication(Shop.class);
        FlakyNeighbour neighbour = new FlakyNeighbour(true);
        try {
            String database = new SimpleCommandLinePropertySource(arguments).getProperty("shop.database");
            shop.setDefaultProperties(Map.of(
                    "shop.database",
                    database == null ? new PostgresServer().url() : database,
                    "shop.supplier",
                    neighbour.url()));
            shop.run(arguments);
        } catch (IOException | RuntimeException failure) {
            neighbour.close();
            throw failure;
        }
    }
}
