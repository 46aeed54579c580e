open module shop {
    requires dev.reknit;
}
