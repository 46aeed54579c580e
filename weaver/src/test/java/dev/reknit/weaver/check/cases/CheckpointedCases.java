package dev.reknit.weaver.check.cases;

import dev.reknit.Checkpointed;
import dev.reknit.Ephemeral;
import dev.reknit.Idempotent;
import dev.reknit.Redundant;
import java.io.IOException;
import java.net.Socket;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutorService;
import java.util.stream.IntStream;

/** Right and wrong uses of {@link Checkpointed} and {@link Ephemeral}. */
final class CheckpointedCases {
    private CheckpointedCases() {}

    static class Methods {
        @Checkpointed
        void plain() {}

        @Checkpointed(arguments = true)
        void arguments(List<String> names, int count) {}

        @Checkpointed(restoreOn = RuntimeException.class, skipOn = IllegalStateException.class)
        void some() {}

        @Checkpointed
        @Expect("error: @Checkpointed: is static, so there is no object whose state could be restored;"
                + " make it an instance method, or remove the annotation")
        static void ofClass() {}

        @Checkpointed
        @Expect("error: @Checkpointed: returns a stage: others could change the state before it completes, and"
                + " restoring would undo their changes; annotate a method that returns when the change is done")
        CompletionStage<String> stage() {
            return new CompletableFuture<>();
        }

        @Checkpointed(arguments = true)
        @Expect("warning: @Checkpointed.arguments = true: has no effect, since none() has no parameters;"
                + " remove it")
        void none() {}

        @Checkpointed(arguments = true)
        @Expect("error: @Checkpointed: argument 2[] is a java.net.Socket, which holds an external resource, so"
                + " it cannot be captured; change parameter 2, or leave arguments = false")
        void hopeless(String name, List<? extends Socket> sockets) {}

        @Checkpointed(restoreOn = {})
        @Expect("error: @Checkpointed.restoreOn = {}: is empty, so the policy never applies; list classes"
                + " or remove it; allowed: one or more classes")
        void nothing() {}

        @Checkpointed(restoreOn = IllegalStateException.class, skipOn = IllegalStateException.class)
        @Expect("error: @Checkpointed.skipOn = {java.lang.IllegalStateException}: covers everything in"
                + " restoreOn = {java.lang.IllegalStateException} and takes precedence, so the policy never"
                + " applies; narrow it or remove it")
        void skipsAll() {}

        @Checkpointed(skipOn = IOException.class)
        @Expect("warning: @Checkpointed.skipOn = java.io.IOException: is not declared by cannotOccur(), so"
                + " it occurs only where code throws it undeclared, as with @SneakyThrows; declare it with"
                + " throws, or remove it here")
        void cannotOccur() {}
    }

    interface Mirror {}

    static class Fields {
        private Socket[][] sockets;
        private SplittableRandom random;
        private ExecutorService service;
        private Object anything;
        private Mirror somebody;
        private Thread.State constant;

        @Redundant(from = "all")
        @Idempotent
        private Mirror mirror;

        private static Socket shared;
        private static List<Mirror> all;
        private transient Socket passing;

        @Ephemeral
        private Socket marked;

        @Checkpointed
        @Expect({
            "error: @Checkpointed: Fields.random is a java.util.SplittableRandom, whose sequence cannot be rewound,"
                    + " so it cannot be captured; make Fields.random @Ephemeral",
            "error: @Checkpointed: Fields.sockets[][] is a java.net.Socket, which holds an external resource,"
                    + " so it cannot be captured; make Fields.sockets @Ephemeral"
        })
        void change() {}
    }

    static class Customer extends Party {
        Socket socket;
        Customer friend;
    }

    static class Party {
        Thread thread;
    }

    static class Item<T> {
        T x;
        Item<List<T>> grows;
    }

    static class Order {
        private Customer customer;
        private Customer again;

        @Checkpointed
        @Expect({
            "error: @Checkpointed: Order.customer.socket is a java.net.Socket, which holds an external resource, so it cannot be captured; make Customer.socket @Ephemeral",
            "error: @Checkpointed: Order.customer.thread is a java.lang.Thread, which is running code and cannot be rolled back, so it cannot be captured; make Party.thread @Ephemeral"
        })
        void change() {}
    }

    static class Cart {
        private Map<Item<SplittableRandom>, List<Item<Socket>>> items;

        @Checkpointed
        @Expect({
            "error: @Checkpointed: Cart.items.key().x is a java.util.SplittableRandom, whose sequence cannot be rewound, so it cannot be captured; make Item.x @Ephemeral",
            "error: @Checkpointed: Cart.items[][].x is a java.net.Socket, which holds an external resource, so"
                    + " it cannot be captured; make Item.x @Ephemeral"
        })
        void change() {}
    }

    static class Worker extends Thread {
        @Checkpointed
        @Expect("error: @Checkpointed: Worker is a dev.reknit.weaver.check.cases.CheckpointedCases$Worker, which is"
                + " running code and cannot be rolled back, so it cannot be captured; move the state into a class of its"
                + " own")
        void change() {}
    }

    static class Piped {
        private IntStream stream;
        private Iterator<String> own;
        private Runnable task;

        @Checkpointed
        @Expect("error: @Checkpointed: Piped.stream is a java.util.stream.IntStream, which has a position in data that"
                + " cannot be read twice, so it cannot be captured; make Piped.stream @Ephemeral")
        void change() {}
    }

    static class Sockets extends ArrayList<Socket> {}

    static class Holder {
        private Sockets sockets;

        @Checkpointed
        @Expect("error: @Checkpointed: Holder.sockets[] is a java.net.Socket, which holds an external resource,"
                + " so it cannot be captured; make Holder.sockets @Ephemeral")
        void change() {}
    }

    static class Marks {
        @Ephemeral
        private int fine;

        @Ephemeral
        @Expect("warning: @Ephemeral: has no effect on a static field, which is not part of an object's"
                + " state; remove it")
        private static int shared;

        @Ephemeral
        private transient int passing;
    }
}
