package dev.reknit.runtime.redundancy;

import dev.reknit.Probe;
import dev.reknit.runtime.Violation;
import java.util.ArrayList;
import java.util.List;

/**
 * The numeric attributes of a {@link Probe}, and their validation.
 *
 * @hidden Internal; not part of the API.
 */
public record ProbeNumbers(long interval, long timeout, int rise, int fall, double phi) {
    static ProbeNumbers of(Probe probe) {
        return new ProbeNumbers(probe.interval(), probe.timeout(), probe.rise(), probe.fall(), probe.phi());
    }

    /** Returns a violation for each attribute that is out of range. */
    public List<Violation> violations() {
        List<Violation> found = new ArrayList<>();
        atLeastOne("interval", interval, found);
        atLeastOne("timeout", timeout, found);
        atLeastOne("rise", rise, found);
        atLeastOne("fall", fall, found);
        if (!(phi >= 0 && phi < Double.POSITIVE_INFINITY)) {
            found.add(new Violation("phi", Double.toString(phi), "0 (by failures in a row) or more"));
        }
        return found;
    }

    private static void atLeastOne(String attribute, long value, List<Violation> found) {
        if (value < 1) {
            found.add(new Violation(attribute, Long.toString(value), "1 or more"));
        }
    }
}
