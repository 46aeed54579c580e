package dev.reknit.runtime.redundancy;

import java.io.DataOutputStream;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The constant pool of a class file that {@link ProxyWriter} writes (JVMS 4.4). Its methods return the index of a
 * constant, and add the constant if it is new.
 */
final class ProxyConstantPool {
    private static final int UTF8 = 1;
    private static final int CLASS = 7;
    private static final int METHODREF = 10;
    private static final int INTERFACE_METHODREF = 11;
    private static final int NAME_AND_TYPE = 12;

    /** The index of each constant. A constant is a list: its tag, followed by a string or by indices of constants. */
    private final Map<List<Object>, Integer> indices = new LinkedHashMap<>();

    int text(String text) {
        return add(UTF8, text);
    }

    int type(String internalName) {
        return add(CLASS, text(internalName));
    }

    int method(String owner, String name, String descriptor) {
        return reference(METHODREF, owner, name, descriptor);
    }

    int interfaceMethod(String owner, String name, String descriptor) {
        return reference(INTERFACE_METHODREF, owner, name, descriptor);
    }

    private int reference(int tag, String owner, String name, String descriptor) {
        int nameAndType = add(NAME_AND_TYPE, text(name), text(descriptor));
        return add(tag, type(owner), nameAndType);
    }

    private int add(Object... constant) {
        List<Object> key = List.of(constant);
        Integer known = indices.get(key);
        if (known == null) {
            known = indices.size() + 1;
            indices.put(key, known);
        }
        return known;
    }

    void write(DataOutputStream out) throws IOException {
        out.writeShort(indices.size() + 1);
        for (List<Object> each : indices.keySet()) {
            out.writeByte((Integer) each.get(0));
            for (Object part : each.subList(1, each.size())) {
                if (part instanceof String text) {
                    out.writeUTF(text);
                } else {
                    out.writeShort((Integer) part);
                }
            }
        }
    }
}
