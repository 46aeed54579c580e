package dev.reknit.jdbc.woven;

import dev.reknit.runtime.durable.Checkpoints;
import java.util.Collection;
import java.util.function.Function;

/** Deletes the account of an owner, if one is given, and lists the owners of accounts. */
public final class Owners implements Function<String, Collection<String>> {
    @Override
    public Collection<String> apply(String deleted) {
        if (deleted != null) {
            Checkpoints.delete(Account.class, deleted);
        }
        return Checkpoints.keys(Account.class);
    }
}
