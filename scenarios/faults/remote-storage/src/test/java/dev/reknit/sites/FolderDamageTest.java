package dev.reknit.sites;

class FolderDamageTest extends DamageContract {}
