package com.acme.everyday;

import dev.reknit.programs.Program.Use;

/** The uses of the office. */
final class OfficeUses extends Uses<Office> {
    OfficeUses(Prices prices) {
        super("Office office = new Office(prices, new FieldMapper());", () -> new Office(prices, new FieldMapper()));
        journaled("office.issue(%s);" + Use.UNREPLAYABLE, (office, a, b) -> office.issue(word(a)));
        journaled("office.rename(%a, %t);", (office, a, b) -> office.rename(a, word(b)));
        journaled("office.visit(%a);" + Use.UNREPLAYABLE, (office, a, b) -> office.visit(a));
        journaled("office.visitInBackground(%a);" + Use.UNREPLAYABLE, (office, a, b) -> office.visitInBackground(a));
        journaled("office.count(%a);", (office, a, b) -> office.count(a));
        journaled("office.regroup();", (office, a, b) -> office.regroup());
        journaled("office.hire(%s);", (office, a, b) -> office.hire(word(a)));
        journaled(
                "office.reorganize(%a, %t, %b > 2);" + Use.SEVERAL_COMMITS,
                (office, a, b) -> office.reorganize(a, word(b), b > 2));
        journaled(
                "office.reorganizeOrHire(%a, %t);" + Use.SEVERAL_COMMITS,
                (office, a, b) -> office.reorganizeOrHire(a, word(b)));
        journaled(
                "office.reorganizeAtomically(%a, %t, %b > 2);",
                (office, a, b) -> office.reorganizeAtomically(a, word(b), b > 2));
    }
}
