/** Neither requires the runtime of durable objects nor opens its package: only the tests have such objects. */
module it {
    requires dev.reknit;

    exports it;
}
