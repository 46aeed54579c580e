package com.acme.workflows;

import dev.reknit.Step;

/** A generic step and undo method, whose implementation has no annotation. */
interface Carrier<T> {
    @Step(undo = "recall")
    void ship(T load);

    void recall(T load, boolean returned);

    final class Post implements Carrier<String> {
        @Override
        public void ship(String load) {
            Sale.CALLS.add("ship " + load);
        }

        @Override
        public void recall(String load, boolean returned) {
            Sale.CALLS.add("recall " + load);
        }
    }
}
