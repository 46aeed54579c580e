package dev.reknit.workflow;

import java.util.concurrent.Callable;
import org.junit.jupiter.api.BeforeEach;

/** Also serves a {@link Family}. */
public abstract class FamilyFixture extends VirtualTimeFixture {
    final Family family = new Family();

    @BeforeEach
    protected final void serveFamily() {
        Workflows.serve(family);
    }

    final void restartAll() {
        restart();
        serve();
        serveFamily();
        settle();
    }

    /** Starts the script with some code as its body. */
    final WorkflowRun startBody(Callable<Object> body) {
        script.code = body;
        return start(this::run);
    }
}
