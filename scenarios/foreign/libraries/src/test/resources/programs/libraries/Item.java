package com.acme;

/** Is reached only through the type arguments of library types. */
class Item {
    final int id;
    private int uses;

    Item(int id) {
        this.id = id;
    }

    void use() {
        uses++;
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof Item that && id == that.id;
    }

    @Override
    public int hashCode() {
        return id;
    }

    @Override
    public String toString() {
        return id + "x" + uses;
    }
}
