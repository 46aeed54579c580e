package dev.reknit.runtime.state.collections;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class TrackedArrayListTest {
    @Test
    @Tag("integration")
    void randomPrograms_matchArrayList() {
        Twin<List<Item>> twin = new Twin<>(TrackedArrayList::new, ArrayList::new, Collection::toArray, Steps.ofLists());
        twin.run(random -> Steps.items(random, 12));
    }
}
