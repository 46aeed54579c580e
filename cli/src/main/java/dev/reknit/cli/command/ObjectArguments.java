package dev.reknit.cli.command;

import dev.reknit.cli.exit.CannotException;
import dev.reknit.cli.inspect.StoreInventory;
import dev.reknit.cli.inspect.StoredObject;
import dev.reknit.cli.location.StoreArguments;
import dev.reknit.cli.location.StoreLocation;
import dev.reknit.cli.text.Texts;
import dev.reknit.runtime.durable.pack.Identity;
import dev.reknit.runtime.store.SharedStore.Member;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Parameters;

/** The arguments that select objects of a store. */
final class ObjectArguments extends StoreArguments {
    private static final int MAX_NAMED = 10;

    @Parameters(
            index = "1",
            arity = "0..1",
            paramLabel = "NAME",
            description = "The name of the object, with or without its package. Optional if there is only one.")
    private @Nullable String name;

    @Parameters(index = "2", arity = "0..1", paramLabel = "KEY", description = "Its key, if it has one.")
    private @Nullable String key;

    /** Returns the location to read. In a shared store, each object has its own. */
    @Override
    public StoreLocation place() {
        StoreLocation all = super.place();
        Map<Identity, StoreLocation> objects = all.objects();
        List<Identity> fitting = objects.keySet().stream().filter(this::fits).toList();
        if (fitting.size() == 1) {
            return Objects.requireNonNull(objects.get(fitting.get(0)));
        }
        if (objects.isEmpty()) {
            return all;
        }
        throw new CannotException((fitting.isEmpty()
                        ? "There is no such object. There are: "
                        : "Which object? There are: ")
                + (fitting.isEmpty() ? objects.keySet() : fitting)
                        .stream().limit(MAX_NAMED).map(Identity::toString).collect(Collectors.joining(", "))
                + ". All of them: reknit list " + Texts.argument(all.text()));
    }

    /** Returns the location of the whole store, also if that is shared. */
    StoreLocation wholeStore() {
        return super.place();
    }

    /** Returns the matching objects of a shared store, in order. Throws if a name was given and none matches. */
    List<Member> select(List<Member> objects) {
        List<Member> fitting = objects.stream()
                .map(each -> new Identity(each.name(), each.key()))
                .filter(this::fits)
                .sorted(Identity.ORDER)
                .map(Identity::member)
                .toList();
        if (fitting.isEmpty() && name != null) {
            throw new CannotException("There is no object " + name + (key == null ? "" : " " + Texts.quoted(key))
                    + " in this store. See: reknit list "
                    + Texts.argument(wholeStore().forCommand()));
        }
        return fitting;
    }

    /** Passes all matching objects to a consumer, in order. Throws if a name was given and no object matches. */
    void select(StoreInventory inventory, Consumer<StoredObject> to) {
        if (name == null) {
            inventory.all().forEach(to);
            return;
        }
        boolean any = false;
        for (String each : inventory.names()) {
            Identity first = new Identity(each, key);
            if (fits(first)) {
                Iterator<StoredObject> rest = inventory
                        .from(first)
                        .takeWhile(next -> next.name().equals(each) && fits(next.identity()))
                        .iterator();
                any |= rest.hasNext();
                rest.forEachRemaining(to);
            }
        }
        if (!any) {
            String instead = instead(inventory);
            throw new CannotException(
                    "There is no " + (inventory.damage() == null ? "" : "readable ") + "object " + name
                            + (key == null ? "" : " " + Texts.quoted(key)) + " in this store. "
                            + Objects.requireNonNullElse(inventory.damage(), instead));
        }
    }

    /** Collects the first few objects, and counts all objects. */
    private static final class Sample implements Consumer<StoredObject> {
        final List<StoredObject> first = new ArrayList<>();
        long count;

        @Override
        public void accept(StoredObject object) {
            if (count++ < MAX_NAMED) {
                first.add(object);
            }
        }
    }

    /** Returns whether the arguments select an object. */
    boolean fits(Identity identity) {
        return (name == null || identity.name().equals(name) || identity.name().endsWith("." + name))
                && (key == null || key.equals(identity.key()));
    }

    private String instead(StoreInventory inventory) {
        Sample all = new Sample();
        Sample ofThatKey = new Sample();
        inventory.all().forEach(each -> {
            all.accept(each);
            if (key == null && Objects.equals(each.key(), name)) {
                ofThatKey.accept(each);
            }
        });
        if (ofThatKey.count == 0) {
            return there(all);
        }
        return name + " is a key: "
                + ofThatKey.first.stream().map(each -> command("show", each)).collect(Collectors.joining(", or "))
                + ".";
    }

    /** Returns a command line for an object, to suggest to the user. */
    String command(String command, StoredObject holding) {
        String ofKey = holding.key() == null ? "" : " " + Texts.argument(holding.key());
        return "reknit " + command + " " + Texts.argument(place().toString()) + " " + Texts.argument(holding.name())
                + ofKey;
    }

    private String there(Sample objects) {
        if (objects.count == 0) {
            return "The store has no object at all.";
        }
        String more = objects.count <= MAX_NAMED
                ? "."
                : ", and " + (objects.count - MAX_NAMED) + " more: reknit list " + Texts.argument(place().toString());
        return (objects.count == 1 ? "There is only " : "There are: ")
                + objects.first.stream().map(StoredObject::toString).collect(Collectors.joining(", "))
                + more;
    }

    /** Returns the only matching object, or throws. */
    StoredObject one(StoreInventory inventory) {
        Sample fitting = new Sample();
        select(inventory, fitting);
        if (fitting.count == 1) {
            return fitting.first.get(0);
        }
        throw new CannotException(
                fitting.count == 0
                        ? Objects.requireNonNullElse(inventory.damage(), there(fitting))
                        : "Which object? " + there(fitting));
    }
}
