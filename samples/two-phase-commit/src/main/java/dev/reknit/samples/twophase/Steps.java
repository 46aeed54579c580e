package dev.reknit.samples.twophase;

import java.util.function.Consumer;

/**
 * Derives the {@link Step} of a commit from the calls that its branches receive. Only the committing thread may use an
 * instance.
 */
final class Steps {
    static final Steps NONE = new Steps(step -> {});

    private final Consumer<Step> reached;
    private int prepared;
    private int committed;

    Steps(Consumer<Step> reached) {
        this.reached = reached;
    }

    void started() {
        prepared = 0;
        committed = 0;
    }

    void preparing() {
        if (prepared == 0) {
            reached.accept(Step.OBJECT_PREPARED);
        }
    }

    void prepared() {
        prepared++;
        reached.accept(prepared == 1 ? Step.ONE_PREPARED : prepared == 2 ? Step.TWO_PREPARED : Step.ALL_PREPARED);
    }

    void committing() {
        if (committed == 0) {
            reached.accept(Step.DECIDED);
        }
    }

    void committed() {
        committed++;
        reached.accept(committed == 1 ? Step.ONE_COMMITTED : committed == 2 ? Step.TWO_COMMITTED : Step.ALL_COMMITTED);
    }
}
