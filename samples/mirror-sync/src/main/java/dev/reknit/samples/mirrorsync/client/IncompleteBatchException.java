package dev.reknit.samples.mirrorsync.client;

import java.io.IOException;
import java.util.List;

/** Thrown when some files of a batch could not be fetched from any mirror. */
public final class IncompleteBatchException extends IOException {
    private static final long serialVersionUID = 1;

    IncompleteBatchException(List<String> missing) {
        super("missing " + String.join(", ", missing));
    }
}
