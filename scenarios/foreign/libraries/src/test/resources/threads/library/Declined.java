package org.library;

/** The failure that the application throws on purpose. */
public final class Declined extends RuntimeException {}
