package org.shelves;

/** A library class that no field declares, with an implementation in another package. */
public abstract class Zone {}
