/** Everything that woven code calls, under the module name that applications' module descriptors use. */
module dev.reknit.runtime {
    requires transitive dev.reknit.durable;
    requires transitive dev.reknit.reactor;
    requires dev.reknit.async;
    requires static org.jspecify;

    provides dev.reknit.runtime.PackageOpener with
            dev.reknit.runtime.all.RuntimeOpener;
}
