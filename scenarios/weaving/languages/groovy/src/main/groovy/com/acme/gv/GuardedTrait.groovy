package com.acme.gv

import dev.reknit.Retry

/** A trait becomes an interface; classes that implement it have its bodies, which are guarded. */
trait GuardedTrait {
    abstract Script getScript()

    @Retry(jitter = 0L)
    int load() {
        script.attempt()
    }
}

/** Takes the body. */
class Mirror implements GuardedTrait {
    final Script script

    Mirror(Script script) {
        this.script = script
    }
}
