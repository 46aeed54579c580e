package com.acme.boot;

import dev.reknit.Key;
import dev.reknit.Workflow;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.context.annotation.Bean;

/** A Spring Boot application with a blocked run, whose context never finishes closing. */
@SpringBootApplication(proxyBeanMethods = false)
public class SlowStop {
    public static class Orders {
        @Workflow(name = "order", failOn = IllegalStateException.class)
        public void place(@Key String key) {
            throw new IllegalArgumentException("a bug");
        }
    }

    @Bean
    Orders orders() {
        return new Orders();
    }

    @Bean
    DisposableBean hanging() {
        return () -> {
            System.out.println("stopping");
            new CompletableFuture<>().join();
        };
    }

    public static void main(String[] arguments) throws IOException {
        Orders orders = SpringApplication.run(SlowStop.class, "--spring.main.banner-mode=off")
                .getBean(Orders.class);
        try {
            orders.place("stuck");
        } catch (RuntimeException blocked) {
            System.out.println("blocked");
        }
        System.in.read();
    }
}
