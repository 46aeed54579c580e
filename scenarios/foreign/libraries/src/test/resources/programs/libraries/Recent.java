package com.acme;

import org.apache.commons.collections4.queue.CircularFifoQueue;

/** Inherits the serialized form of a library, as a generated message does. */
class Recent extends CircularFifoQueue<String> {
    int added;

    Recent() {
        super(2);
    }
}
