package com.acme;

import dev.reknit.Checkpointed;
import dev.reknit.Journaled;
import java.math.BigDecimal;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/** A tree of Jackson 3 as durable state. The program compares it with a model that never fails. */
@Checkpointed
public class Trees {
    private final ObjectNode json = JsonNodeFactory.instance.objectNode();
    private ObjectNode last;

    @Journaled
    void step(int i, boolean fails) {
        last = change(json, last, i);
        if (fails) {
            throw new ArithmeticException();
        }
    }

    private static ObjectNode change(ObjectNode root, ObjectNode previous, int i) {
        if (previous != null) {
            previous.put("next", i).remove("null");
        }
        ObjectNode node = root.putObject("n" + i).put("long", (long) i).put("text", "t" + i);
        node.put("exact", new BigDecimal("0.10000000000000000001")).put("bytes", new byte[] {(byte) i});
        node.putNull("null").putArray("flags").add(true);
        return node;
    }

    /** The arguments are the first step, the end of the steps, and how to finish. */
    public static void main(String[] arguments) {
        int from = Integer.parseInt(arguments[0]);
        int to = Integer.parseInt(arguments[1]);
        Trees durable = new Trees();
        ObjectNode model = JsonNodeFactory.instance.objectNode();
        ObjectNode previous = null;
        for (int i = 0; i < to; i++) {
            previous = change(model, previous, i);
            if (i >= from) {
                durable.step(i, false);
                try {
                    durable.step(-1, true);
                } catch (ArithmeticException expected) {
                    // The step is rolled back.
                }
            }
        }
        boolean same = durable.json.equals(model)
                && durable.json.toString().equals(model.toString())
                && durable.json.findValues("long").stream().allMatch(JsonNode::isLong)
                && durable.last == durable.json.get("n" + (to - 1));
        System.out.println(same ? "checked " + to : durable.json + " differs from " + model);
        if (arguments[2].equals("kill")) {
            Runtime.getRuntime().halt(0);
        }
    }
}
