package com.acme;

import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import com.google.common.collect.ImmutableList;
import dev.reknit.Checkpointed;
import dev.reknit.Ephemeral;
import dev.reknit.Journaled;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

class Rejected {
    @Checkpointed
    static class Cached {
        private final Cache<String, Integer> prices = CacheBuilder.newBuilder().build();
    }

    @Checkpointed
    static class Threads {
        private final ImmutableList<Thread> workers = ImmutableList.of();
    }

    @Checkpointed
    static class Customers {
        private com.acme.model.Address address;
    }

    @Checkpointed
    static class Observing {
        private org.shelves.Observed observed;
    }

    interface Gateway {
        void charge(int cents);
    }

    @Checkpointed
    static class Charging {
        private ByteBuffer home;

        @Ephemeral
        private Gateway gateway;

        @Journaled
        void pay(int cents) {
            gateway.charge(cents);
        }
    }

    @Checkpointed
    static class Writing {
        private ByteBuffer home;

        @Journaled
        void pay(int cents) throws IOException {
            Receipts.write(cents);
        }
    }

    @Checkpointed
    static class Counting {
        private static int payments;
        private ByteBuffer home;

        @Journaled
        void pay() {
            payments++;
        }
    }

    @Checkpointed
    static class Indexing {
        private final transient List<Integer> index = new ArrayList<>();

        @Journaled
        void pay(int cents) {
            index.add(cents);
            System.out.println("charged " + cents);
        }
    }

    /** Keeps replay, since its method has no side effect. */
    @Checkpointed
    static class Pure {
        private final transient List<Integer> index = new ArrayList<>();
        private ByteBuffer home;

        @Journaled
        void pay(int cents) {
            index.add(cents);
        }
    }
}

class Receipts {
    static void write(int cents) throws IOException {
        Files.writeString(Path.of("receipt"), "charged " + cents);
    }
}
