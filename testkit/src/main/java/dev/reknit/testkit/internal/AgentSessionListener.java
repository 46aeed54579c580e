package dev.reknit.testkit.internal;

import dev.reknit.runtime.internal.MissingWeaving;
import org.junit.platform.launcher.LauncherSession;
import org.junit.platform.launcher.LauncherSessionListener;

/** Attaches the agent, if it is needed and present, before JUnit's discovery loads the classes under test. */
public final class AgentSessionListener implements LauncherSessionListener {
    /** Creates the listener. Called by JUnit. */
    public AgentSessionListener() {}

    @Override
    public void launcherSessionOpened(LauncherSession session) {
        MissingWeaving.attachAgent(null);
    }
}
