package dev.reknit.runtime.reliability;

/** Computes the reliability of a system from the reliabilities of its independent parts. */
public final class Structure {
    private Structure() {}

    /** Returns the reliability of a system that needs all parts. */
    public static double series(double... parts) {
        return atLeast(parts.length, parts);
    }

    /** Returns the reliability of a system that needs any one part. */
    public static double parallel(double... parts) {
        return atLeast(1, parts);
    }

    /** Returns the reliability of a system that needs k of its n parts. */
    public static double atLeast(int needed, double... parts) {
        // working[k] is the probability that exactly k of the parts processed so far work.
        double[] working = new double[parts.length + 1];
        working[0] = 1;
        for (int i = 0; i < parts.length; i++) {
            for (int count = i + 1; count > 0; count--) {
                working[count] = working[count] * (1 - parts[i]) + working[count - 1] * parts[i];
            }
            working[0] *= 1 - parts[i];
        }
        double sum = 0;
        for (int count = needed; count <= parts.length; count++) {
            sum += working[count];
        }
        return sum;
    }
}
