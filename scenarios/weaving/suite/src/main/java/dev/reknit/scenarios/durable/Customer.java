package dev.reknit.scenarios.durable;

import dev.reknit.Checkpointed;
import dev.reknit.Journaled;
import dev.reknit.Key;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Refers to other, independently durable objects: in a field, in a collection, and in call arguments. */
@Checkpointed
public class Customer {
    @Key
    private final String name;

    private final Map<String, Account> accounts = new HashMap<>();

    @Nullable
    private Account main;

    public Customer(String name) {
        this.name = name;
    }

    @Journaled
    public void take(String purpose, Account account) {
        accounts.put(purpose, account);
        main = account;
    }

    public @Nullable Account main() {
        return main;
    }

    public @Nullable Account account(String purpose) {
        return accounts.get(purpose);
    }

    @Override
    public String toString() {
        return name;
    }
}
