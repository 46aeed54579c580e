package com.acme;

import static org.library.Plain.expect;

import com.acme.Carried.*;
import dev.reknit.*;
import dev.reknit.runtime.durable.Checkpoints;
import java.util.*;
import java.util.concurrent.CompletableFuture;

/** Makes new objects durable state. Each step runs in a process of its own, which ends without a shutdown. */
public class Stored {
    @Checkpointed(recoverFinals = true)
    static class Folder {
        @Key
        final String name;

        final List<Result> results = new ArrayList<>();
        int syncs;

        Folder(String name) {
            this.name = name;
        }

        @Journaled
        void add(Result result) {
            results.add(result);
        }

        @Journaled
        void sync() {
            syncs++;
        }

        @Journaled
        void note(String note) {
            results.get(0).note(note);
        }

        @Journaled
        void journaled() {
            fill();
        }

        @Atomic
        void atomic() {
            fill();
        }

        @Checkpointed
        void fill() {
            Result result = new Result();
            result.note("a");
            add(result);
            result.note("b");
            sync();
            result.note("c");
        }

        @Checkpointed
        Result begin() {
            Result result = new Result();
            results.add(result);
            result.note("a");
            return result;
        }

        @Override
        public String toString() {
            return results.toString();
        }
    }

    static Folder folder(String name) {
        return Checkpoints.get(Folder.class, name);
    }

    @Checkpointed
    void call(Runnable body) {
        body.run();
    }

    void failing(Runnable body) {
        Carried.thrownBy(() -> call(() -> {
            body.run();
            throw new Invalid();
        }));
    }

    void write(boolean isShared) {
        folder("journaled").journaled();
        folder("atomic").atomic();
        folder("nested").fill();
        folder("nested").sync();
        call(() -> folder("created").journaled());
        call(() -> new Folder("constructed").journaled());
        failing(() -> folder("retried").journaled());
        folder("retried").journaled();
        failing(() -> folder("begun").begin());
        folder("begun").journaled();
        if (!isShared) { // A shared store rejects a change without the object's lock.
            failing(() -> folder("assigned").results.add(new Result()));
        }
        folder("assigned").journaled();
        Folder background = folder("background");
        call(() -> {
            Result result = background.begin();
            if (isShared) { // The object stays locked until this call ends.
                background.note("b");
            } else {
                CompletableFuture.runAsync(() -> Checkpoints.checkpoint(background), task -> new Thread(task).start())
                        .join();
                result.note("b");
            }
            background.note("c");
        });
    }

    public static void main(String[] arguments) {
        Stored caller = new Stored();
        String step = arguments[0];
        if (step.equals("write")) caller.write(System.getProperty("reknit.store.default.shared") != null);
        for (String name : "journaled atomic nested created constructed retried begun assigned background".split(" ")) {
            if (step.equals("load")) {
                if (name.length() % 2 == 0) caller.failing(() -> folder(name).note("failed"));
                caller.call(() -> folder(name).note("d"));
            }
            expect(step + " " + name, folder(name), step.equals("write") ? "[3 [a, b, c]]" : "[4 [a, b, c, d]]");
        }
        Runtime.getRuntime().halt(0);
    }
}
