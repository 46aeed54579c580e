package com.acme.eu;

import dev.reknit.Retry;
import java.io.IOException;

/** Has the simple name and the method of another class. */
public class Payments {
    @Retry(maxRetries = 1, jitter = 0)
    public void pay() throws IOException {
        throw new IOException("Europe is down");
    }
}
