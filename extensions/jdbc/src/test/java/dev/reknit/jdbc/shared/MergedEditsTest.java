package dev.reknit.jdbc.shared;

import static org.assertj.core.api.Assertions.assertThat;

import com.acme.PetOwners;
import com.acme.PetOwners.Owner;
import dev.reknit.jdbc.TestDatabase;
import dev.reknit.jdbc.WovenClasses;
import dev.reknit.runtime.durable.Checkpoints;
import java.util.function.Consumer;
import javax.sql.DataSource;
import org.junit.jupiter.api.Test;

/** A caller writes a field of an entity outside of calls, while another process changes the same entity. */
class MergedEditsTest {
    private static final Class<?> OWNERS = WovenClasses.load("StoredPetOwners");

    @Test
    void lazyGetter_isNoConflict() {
        check(Owner::pets, theirs -> theirs.city = "Rome", "Rome 1 []");
        check(Owner::pets, theirs -> theirs.pets().add("cat"), "Bonn 1 [cat]");
    }

    @Test
    void editThatMayBeDerivedFromOutdatedValues_yields() {
        check(ours -> ours.pets().add("dog"), theirs -> theirs.city = "Rome", "Rome 1 []");
        check(ours -> ours.city = "Oslo", theirs -> theirs.pets().add("cat"), "Bonn 1 [cat]");
    }

    private static void check(Consumer<Owner> ourEdit, Consumer<Owner> theirEdit, String expected) {
        DataSource database = TestDatabase.emptyInMemory();
        try (SharedNode one = new SharedNode(database).pause();
                SharedNode other = new SharedNode(database).pause()) {
            PetOwners here = (PetOwners) one.call(() -> Checkpoints.get(OWNERS, "clinic"));
            PetOwners there = (PetOwners) other.call(() -> Checkpoints.get(OWNERS, "clinic"));
            there.save(new Owner());
            Owner ours = here.find();
            Owner theirs = there.find();

            ourEdit.accept(ours);
            theirEdit.accept(theirs);
            there.save(theirs);
            here.visit(ours);

            assertThat(there.find()).hasToString(expected);
            assertThat(here.find()).isSameAs(ours);
        }
    }
}
