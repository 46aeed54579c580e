package com.acme.async;

import dev.reknit.Ephemeral;
import dev.reknit.Retry;
import dev.reknit.runtime.Guard;
import io.smallrye.mutiny.Multi;
import io.smallrye.mutiny.Uni;
import java.io.IOException;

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

    private int attemptsOf(Uni<String> call) {
        call.onFailure().recoverWithNull().await().indefinitely();
        int made = attempts;
        attempts = 0;
        return made;
    }

    public static void main(String[] args) {
        MutinyOnly shop = new MutinyOnly();
        System.out.println("Uni: " + shop.attemptsOf(shop.price()));
        System.out.println("Multi: " + shop.attemptsOf(shop.offers().toUni()));
        Guard.client(Catalog.class, () -> Uni.createFrom().item("tea"));
    }
}
