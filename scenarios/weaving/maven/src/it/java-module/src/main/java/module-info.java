/** Requires the annotations only: the build adds the runtime, which woven classes call. */
module it {
    requires dev.reknit;

    exports it;

    opens it to
            dev.reknit.runtime;
}
