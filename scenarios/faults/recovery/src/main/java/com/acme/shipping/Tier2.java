package com.acme.shipping;

import java.util.ArrayList;
import java.util.List;

/** The middle of a parcel's hierarchy. */
abstract class Tier2 extends Tier1 {
    List<String> scans = new ArrayList<>();
}
