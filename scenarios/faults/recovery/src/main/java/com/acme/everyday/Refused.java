package com.acme.everyday;

/** The application's own exception for a rejected request. */
public final class Refused extends RuntimeException {
    private static final long serialVersionUID = 1;

    Refused(String message) {
        super(message);
    }
}
