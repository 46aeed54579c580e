package dev.reknit.programs;

/** The same programs with command logging. */
class FoundProgramsReplayedTest extends FoundProgramsTest {
    @Override
    Version version() {
        return Version.LOGGING_CALLS;
    }
}
