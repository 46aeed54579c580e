package dev.reknit.cli.render;

import dev.reknit.cli.inspect.Findings;
import dev.reknit.cli.location.StoreLocation;
import dev.reknit.cli.text.Texts;
import dev.reknit.runtime.store.Flaw;
import dev.reknit.runtime.store.Snapshot;
import dev.reknit.runtime.store.StoreVerification;
import java.io.PrintWriter;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;

/** Renders the result of checking a store, as text or as maps for JSON. */
public final class FindingsReport {
    private static final int MAX_NAMED = 100;

    private FindingsReport() {}

    /** Returns a summary such as {@code journal from position 1 to 13; 4 checkpoints intact}. */
    public static String summary(StoreVerification found) {
        String log =
                found.first() == 0 ? "no journal" : "journal from position " + found.first() + " to " + found.last();
        int count = found.snapshots().size();
        return log + "; " + (count == 1 ? "1 checkpoint" : count + " checkpoints") + " intact";
    }

    /** Prints the findings. {@code hasCopy} omits the advice to repair from a copy, since one was given. */
    public static void print(Findings findings, StoreLocation place, boolean hasCopy, PrintWriter out) {
        StoreVerification found = findings.verification();
        out.println(summary(found));
        for (Flaw each : found.flaws()) {
            out.println((each.kind() == Flaw.Kind.TORN ? "torn     " : "DAMAGED  ") + each.file() + ", byte "
                    + each.offset() + ": " + each.text());
        }
        findings.missing().forEach(each -> out.println("MISSING  " + each.file() + ": " + each.text()));
        findings.lost().stream()
                .limit(MAX_NAMED)
                .forEach(each -> out.println("LOST     " + Texts.object(each) + " cannot be recovered"));
        if (findings.lost().size() > MAX_NAMED) {
            out.println("LOST     " + (findings.lost().size() - MAX_NAMED) + " more objects; --json lists all");
        }
        findings.gaps().forEach(each -> out.println("GAP      " + each));
        findings.unreadable().forEach(each -> out.println("DAMAGED  " + Texts.plain(each)));
        findings.forks().forEach(each -> out.println("FORK     " + Texts.plain(each)));
        for (String each : findings.tooLarge()) {
            out.println("skipped  " + each + " does not fit in the heap; its checksums are right. To read it too,"
                    + " use a larger heap, such as JAVA_OPTS=-Xmx4g.");
        }
        if (!findings.unreadable().isEmpty()) {
            out.println(
                    "The files are intact, so reknit repair cannot help. Restore these objects from a backup with reknit restore, or remove them.");
        } else if (!findings.forks().isEmpty()) {
            out.println(
                    "The files are intact, so reknit repair cannot help. Compare these objects with your own records;"
                            + " reknit log shows their commits. Correct them, then call Checkpoints.compact to end this report.");
        } else if (findings.isDamaged() && hasCopy) {
            out.println("The store is damaged.");
        } else if (findings.isDamaged()) {
            out.println(
                    "The store is damaged. Run: reknit repair " + Texts.argument(place.toString())
                            + " --from TARGET, with its backups or its shipped site. Without --from, the damaged data is lost.");
        } else if (findings.unknown() != null) {
            out.println("The check is incomplete: the checksums are right, but the objects were not checked. "
                    + findings.unknown());
        } else if (found.flaws().isEmpty()) {
            out.println("Nothing is wrong.");
        } else {
            out.println("The store truncates this when it opens; if it is in use, this may be a write in progress.");
        }
    }

    public static Map<String, Object> asMap(Findings findings) {
        Map<String, Object> map = asMap(findings.verification());
        map.put("damaged", findings.isDamaged());
        map.put(
                "missing",
                findings.missing().stream().map(FindingsReport::asMap).toList());
        map.put("lost", findings.lost().stream().map(Texts::object).toList());
        map.put("gaps", findings.gaps());
        if (!findings.unreadable().isEmpty()) {
            map.put("unreadable", findings.unreadable());
        }
        if (!findings.forks().isEmpty()) {
            map.put("forks", findings.forks());
        }
        if (!findings.tooLarge().isEmpty()) {
            map.put("tooLarge", findings.tooLarge());
        }
        if (findings.unknown() != null) {
            map.put("unknown", findings.unknown());
        }
        return map;
    }

    public static Map<String, Object> asMap(StoreVerification found) {
        Map<String, Object> map = new LinkedHashMap<>();
        map.put("damaged", found.isDamaged());
        map.put("first", found.first());
        map.put("last", found.last());
        map.put("checkpoints", found.snapshots().stream().map(Snapshot::number).toList());
        map.put("flaws", found.flaws().stream().map(FindingsReport::asMap).toList());
        return map;
    }

    private static Map<String, Object> asMap(Flaw flaw) {
        Map<String, Object> map = new LinkedHashMap<>();
        map.put("kind", flaw.kind().name().toLowerCase(Locale.ROOT));
        map.put("file", flaw.file());
        map.put("offset", flaw.offset());
        map.put("text", flaw.text());
        return map;
    }
}
