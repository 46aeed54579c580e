package dev.reknit.workflow;

import dev.reknit.runtime.Environment;
import java.nio.file.Path;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;

/** The suites about ended runs, in a folder whose runs leave the heap as soon as they end. */
@Tag("integration")
class ArchivedRunsTest {
    @TempDir
    Path folder;

    @Nested
    class Key extends KeySuite {
        @Override
        protected void configure(Environment empty) {
            empty.configuration().set("reknit.store.default.folder", folder.toString());
        }

        @Override
        protected boolean archivesAtOnce() {
            return true;
        }
    }

    @Nested
    class Reply extends ReplySuite {
        @Override
        protected void configure(Environment empty) {
            empty.configuration().set("reknit.store.default.folder", folder.toString());
        }

        @Override
        protected boolean archivesAtOnce() {
            return true;
        }
    }

    @Nested
    class EndedRun extends EndedRunSuite {
        @Override
        protected void configure(Environment empty) {
            empty.configuration().set("reknit.store.default.folder", folder.toString());
        }

        @Override
        protected boolean archivesAtOnce() {
            return true;
        }
    }

    @Nested
    class Expiry extends ExpirySuite {
        @Override
        protected void configure(Environment empty) {
            empty.configuration().set("reknit.store.default.folder", folder.toString());
        }

        @Override
        protected boolean archivesAtOnce() {
            return true;
        }
    }
}
