package dev.reknit.jdbc.woven;

import com.acme.PetOwners;
import dev.reknit.Checkpointed;
import dev.reknit.Journaled;
import dev.reknit.Key;
import java.util.HashMap;
import java.util.Map;

/** Holds an owner that callers read, and pass to journaled methods. */
@Checkpointed
public class StoredPetOwners implements PetOwners {
    @Key
    private final String key;

    private final Map<String, Owner> owners = new HashMap<>();

    public StoredPetOwners(String key) {
        this.key = key;
    }

    @Override
    @Checkpointed(readOnly = true)
    public Owner find() {
        return owners.get(key);
    }

    @Override
    @Journaled
    public void save(Owner owner) {
        owners.put(key, owner);
    }

    @Override
    @Journaled
    public void visit(Owner owner) {
        owner.visits++;
    }
}
