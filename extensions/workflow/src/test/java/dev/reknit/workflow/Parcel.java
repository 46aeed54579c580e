package dev.reknit.workflow;

import java.util.ArrayList;
import java.util.List;

/** A value that is neither a record nor part of any durable state. */
final class Parcel {
    final List<String> articles = new ArrayList<>();
}
