package com.acme.shop;

import com.acme.tree.Node;
import dev.reknit.Atomic;
import dev.reknit.Checkpointed;
import dev.reknit.Idempotent;
import dev.reknit.Journaled;
import dev.reknit.Redundant;
import dev.reknit.Retry;
import java.util.List;
import java.util.function.Supplier;

class Prices {
    @Retry
    static void use() {}
}

class Cart {
    private int items;
    private final Node tree = new Node();

    @Checkpointed
    void add() {
        items++;
        tree.grow();
    }

    static void use() {
        new Cart().add();
    }
}

@Checkpointed
class Ledger {
    private long cents;
    private Line last;

    @Journaled
    void book() {
        cents++;
    }

    static void use() {
        new Ledger().book();
    }
}

@Checkpointed
class Totals {
    private long sum;

    static void use() {
        new Totals().sum++;
    }
}

@Checkpointed
@Redundant(replicas = 2)
class Mirror {
    private long count;

    @Journaled
    void count() {
        count++;
    }

    static void use() {
        new Mirror().count();
    }
}

class Transfer {
    @Atomic
    static void use() {}
}

class Mail {
    private final List<Supplier<String>> servers = List.of(() -> "sent");

    @Redundant(from = "servers")
    @Idempotent
    private Supplier<String> pool;

    static void use() {
        new Mail().pool.get();
    }
}
