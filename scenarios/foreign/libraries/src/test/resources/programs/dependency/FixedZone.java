package org.shelves.zones;

public class FixedZone extends org.shelves.Zone {
    private final int offset = 2;
}
