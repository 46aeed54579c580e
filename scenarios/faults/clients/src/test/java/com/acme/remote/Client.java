package com.acme.remote;

import java.util.concurrent.CompletionStage;

/** One server, as an application calls it through one library. Nothing here declares an HTTP method to Reknit. */
interface Client {
    Object get() throws Exception;

    Object post() throws Exception;

    default CompletionStage<?> getLater() {
        throw new UnsupportedOperationException();
    }

    default CompletionStage<?> postLater() {
        throw new UnsupportedOperationException();
    }
}
