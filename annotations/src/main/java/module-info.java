/** The types that applications use: annotations, exceptions and handler interfaces. */
module dev.reknit {
    requires static org.jspecify;

    exports dev.reknit;
    exports dev.reknit.preset;
}
