module it {
    requires dev.reknit;

    exports it;
}
