package dev.reknit.weaver.track;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.reknit.runtime.encoding.types.Saveable;
import dev.reknit.runtime.state.Marked;
import dev.reknit.runtime.state.Tracked;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Another module extends an abstract class that is already woven. */
class AbstractSuperclassTest {
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void subclass_compilesAndRollsBack(boolean woven) throws Exception {
        Build build = Build.of("package lib; @dev.reknit.Checkpointed public class Owner { private Part part; }", """
                package lib;
                public abstract class Part implements Runnable {
                    private int count = 1;
                    protected abstract void change();
                    @dev.reknit.Checkpointed public void run() { count++; change(); }
                    public String toString() { return "" + count; }
                }
                """)
                .weave()
                .compile("""
                package app;
                public class Wheel extends lib.Part {
                    private int turns = 5;
                    protected void change() { turns++; throw new IllegalStateException("flat"); }
                    public String toString() { return super.toString() + " " + turns; }
                }
                """);
        Runnable wheel = (woven ? build.weave() : build).create("app.Wheel");

        assertThat(wheel).isInstanceOf(Tracked.class).isInstanceOf(Marked.class).isInstanceOf(Saveable.class);
        assertThatThrownBy(wheel::run).hasMessage("flat");
        assertThat(wheel).hasToString("1 5");
    }
}
