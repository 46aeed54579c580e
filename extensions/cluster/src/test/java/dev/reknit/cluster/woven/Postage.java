package dev.reknit.cluster.woven;

/** Tests replace the constant in its class file. */
final class Postage {
    private Postage() {}

    static int cents() {
        return Integer.parseInt("0010");
    }
}
