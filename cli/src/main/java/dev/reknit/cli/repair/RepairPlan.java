package dev.reknit.cli.repair;

import dev.reknit.cli.inspect.Findings;
import dev.reknit.cli.text.Texts;
import dev.reknit.runtime.durable.backup.BackupTarget;
import dev.reknit.runtime.durable.pack.Identity;
import dev.reknit.runtime.store.internal.StagedFolder;
import java.io.PrintWriter;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A repair that is staged and verified, and that has not changed the store yet.
 *
 * @param steps the actions, in sentences
 * @param losses the permanent losses, in sentences; empty if there are none
 * @param lost the objects of which nothing usable is left
 * @param restored the damaged files whose data comes from a copy, each with the number of the backup; 0 for a site
 * @param after the state of the store once the repair is committed
 * @param weight the estimated number of objects that lose data, used to compare plans
 * @param losesMoments whether records are lost that packs replace, and that only a point-in-time restore needs
 * @param site the address of the site that the store is shipped to; empty if there is none
 */
public record RepairPlan(
        StagedFolder staged,
        List<String> steps,
        List<String> losses,
        List<Identity> lost,
        Map<String, Long> restored,
        Findings after,
        long weight,
        boolean losesMoments,
        String site) {
    /** Returns whether the repaired store has all acknowledged data. */
    public boolean isLossless() {
        return losses.isEmpty() && !after.isDamaged();
    }

    /** Prints the plan of a repair from a target, which is null if there is none. */
    public void print(@Nullable BackupTarget from, PrintWriter out) {
        out.println("Repairing it means:");
        steps.forEach(each -> out.println("- " + each));
        staged.discarded().forEach(each -> out.println("- " + each + " is set aside as " + each + ".damaged"));
        losses.forEach(each -> out.println("- " + each));
        if (losesMoments) {
            out.println(
                    "- some records that packs replace are unreadable: the store cannot be restored to their moments");
        }
        if (isLossless()) {
            out.println(losesMoments ? "- no object loses data" : "- nothing is lost");
        }
        if ((losesMoments || !isLossless())
                && !site.isEmpty()
                && (from == null || !from.absolute().equals(site))) {
            out.println("Its site may have the lost data, until the application ships this repair. Try first: --from "
                    + Texts.argument(site));
        }
    }

    public Map<String, Object> asMap() {
        Map<String, Object> map = new LinkedHashMap<>();
        map.put("first", after.verification().first());
        map.put("last", after.verification().last());
        map.put("steps", steps);
        map.put("files", staged.discarded());
        map.put("losses", losses);
        map.put("losesMoments", losesMoments);
        return map;
    }
}
