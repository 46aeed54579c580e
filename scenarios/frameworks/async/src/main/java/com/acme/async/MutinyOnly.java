package com.acme.async;

import dev.reknit.Ephemeral;
import dev.reknit.Retry;
import dev.reknit.runtime.Guard;
import io.smallrye.mutiny.Multi;
import io.smallrye.mutiny.Uni;
import java.io.IOException;
import java.util.function.Supplier;

/** An application that needs no library but Mutiny. It prints how many attempts its calls make. */
public final class MutinyOnly {
    @Ephemeral
    private int attempts;

    /** An interface without code, which the weaver does not check. */
    public interface Catalog {
        @Retry
        Uni<String> name();
    }

    @Retry(maxRetries = 2, jitter = 0)
    Uni<String> price() {
        attempts++;
        return Uni.createFrom().failure(new IOException("busy"));
    }

    @Retry(maxRetries = 2, jitter = 0)
    Multi<String> offers() {
        attempts++;
        return Multi.createFrom().failure(new IOException("busy"));
    }

    private void print(String name, Supplier<Uni<String>> call) {
        attempts = 0;
        try {
            call.get().onFailure().recoverWithNull().await().indefinitely();
            System.out.println(name + ": " + attempts);
        } catch (IllegalStateException refused) {
            System.out.println(name + ": " + attempts + ", " + refused.getMessage());
        }
    }

    public static void main(String[] args) {
        MutinyOnly shop = new MutinyOnly();
        shop.print("Uni", shop::price);
        shop.print("Multi", () -> shop.offers().toUni());
        shop.print(
                "Client",
                () -> Guard.client(Catalog.class, () -> Uni.createFrom().item("tea"))
                        .name());
    }
}
