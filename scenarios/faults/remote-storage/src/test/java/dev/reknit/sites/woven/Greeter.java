package dev.reknit.sites.woven;

import dev.reknit.Key;
import dev.reknit.Step;
import dev.reknit.Workflow;

/** A workflow that is its only step. */
public final class Greeter {
    @Workflow(name = "mail")
    @Step
    public void send(@Key String user) {}
}
