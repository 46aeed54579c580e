package dev.reknit.jdbc.shared;

/** Makes the commit of a running call fail with certainty. */
final class FailingCommit {
    private FailingCommit() {}

    /** Breaks the connection of a node, and has another node commit a change before the first one reconnects. */
    static void arrange(SharedNode failing, SharedNode other, Runnable change) {
        failing.wire.cutAt(failing.wire.messages() + 1, false);
        failing.wire.before(
                failing.wire.messages() + 2,
                () -> other.start(() -> {
                            change.run();
                            return true;
                        })
                        .join());
    }
}
