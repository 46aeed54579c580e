package com.acme.everyday;

import static com.acme.everyday.Uses.word;

import dev.reknit.programs.Program;
import dev.reknit.programs.Step;
import java.util.List;

/** One run of the program that uses a {@link Library}. */
public final class Lending implements Program {
    private final Uses<Library> all = new Uses<>("Library library = new Library();", Library::new);

    /** Called by reflection. */
    public Lending() {
        all.journaled("library.buy(2);", (library, a, b) -> library.buy(2));
        all.journaled("library.buy(150);", (library, a, b) -> library.buy(150));
        onBook("library.lend(%a, %t, true);", (library, a, b) -> library.lend(a, word(b), true));
        onBook("library.lend(%a, \"nut\", false);", (library, a, b) -> library.lend(a, "nut", false));
        onBook("library.reserve(%a);", (library, a, b) -> library.reserve(a));
        onBook("library.takeBack(%a);", (library, a, b) -> library.takeBack(a));
        onBook("library.renumber(%a, false);", (library, a, b) -> library.renumber(a, false));
        onBook("library.renumber(%a, true);", (library, a, b) -> library.renumber(a, true));
        onBook("library.discard(%a);", (library, a, b) -> library.discard(a));
        onBook(
                "library.together(() -> { library.reserve(%a); library.lend(%b, \"nut\", true); });",
                (library, a, b) -> library.together(() -> {
                    library.reserve(a);
                    library.lend(b, "nut", true);
                }));
        all.journaled("library.audit();", (library, a, b) -> library.audit());
        all.journaled("library.newSeason();", (library, a, b) -> library.newSeason());
        all.other(
                "library.annotate(%a, %t);",
                Uses.unless(Library::isEmpty, (library, a, b) -> library.annotate(a, word(b))));
    }

    private void onBook(String text, Uses.Action<Library> action) {
        all.journaled(text, Uses.unless(Library::isEmpty, action));
    }

    @Override
    public int objects() {
        return 1;
    }

    @Override
    public List<Integer> needs(int object) {
        return List.of();
    }

    @Override
    public String made(int object) {
        return all.made();
    }

    @Override
    public List<Use> uses(int object) {
        return all.uses();
    }

    @Override
    public Object object(int object) {
        return all.object();
    }

    @Override
    public void play(Step step) throws Exception {
        all.play(step.use(), step.a(), step.b());
    }

    @Override
    public void forget() {}

    @Override
    public boolean isRefusal(Throwable thrown) {
        return thrown instanceof Refused;
    }
}
