package com.acme;

import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import com.google.common.collect.ImmutableList;
import dev.reknit.Checkpointed;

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
}
