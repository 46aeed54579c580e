package dev.reknit.runtime.journal.commands;

import dev.reknit.runtime.encoding.read.CallShape;
import dev.reknit.runtime.encoding.types.ParameterTypes;
import dev.reknit.runtime.journal.records.Declaration.DeclaredMethod;
import dev.reknit.runtime.journal.records.JournaledMethod;
import dev.reknit.runtime.journal.records.JournaledMethods;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Maps a method that the journal declares to the current method that replays its entries. Parameters are matched by
 * name. They are matched by position if a stored name no longer exists, or the names are unknown.
 *
 * @param method the current method; null if there is none
 * @param entry the name and version in the entries
 * @param stored the parameters in the entries
 * @param today the parameters of the current method, under the names that the entries use
 * @param generic the generic types to which the arguments are converted
 * @param lost the names of the stored parameters that match no current parameter
 * @hidden Internal; not part of the API.
 */
public record EntryInvoker(
        @Nullable JournaledMethod method,
        String entry,
        CallShape stored,
        CallShape today,
        ParameterTypes generic,
        List<String> lost) {
    public static EntryInvoker of(DeclaredMethod declared, JournaledMethods methods) {
        String entry = "\"" + declared.name() + "\" version " + declared.version();
        JournaledMethod method = methods.find(entry);
        List<String> storedNames = declared.parameters();
        CallShape stored = CallShape.of(entry, storedNames, types(declared.descriptor()));
        if (method == null) {
            return new EntryInvoker(null, entry, stored, stored, ParameterTypes.NONE, List.of());
        }
        List<String> names = names(method);
        List<String> types = types(method.descriptor());
        // Arguments are converted only if the generic types have changed since the declaration.
        ParameterTypes generic = method.generic().since(declared.generic());
        if (hasNames(storedNames) && names.containsAll(storedNames)) {
            return new EntryInvoker(method, entry, stored, CallShape.of(entry, names, types), generic, List.of());
        }
        if (names.size() == storedNames.size()) {
            return new EntryInvoker(method, entry, stored, CallShape.of(entry, storedNames, types), generic, List.of());
        }
        List<String> lost = new ArrayList<>(storedNames);
        lost.removeAll(names);
        return new EntryInvoker(method, entry, stored, CallShape.of(entry, names, types), generic, lost);
    }

    /** Names the method for messages. */
    public String called() {
        return method == null ? entry : method.toString();
    }

    private static List<String> names(JournaledMethod method) {
        List<String> names = new ArrayList<>();
        for (var each : method.method().getParameters()) {
            names.add(each.getName());
        }
        return names;
    }

    /**
     * Returns whether the parameters have real names, rather than the {@code arg0}, {@code arg1} and so on of a class
     * that was compiled without parameter names.
     */
    private static boolean hasNames(List<String> parameters) {
        for (int i = 0; i < parameters.size(); i++) {
            if (!parameters.get(i).equals("arg" + i)) {
                return true;
            }
        }
        return false;
    }

    /** Splits a method descriptor into the descriptors of its parameters. */
    static List<String> types(String descriptor) {
        List<String> types = new ArrayList<>();
        int at = 1;
        while (descriptor.charAt(at) != ')') {
            int from = at;
            while (descriptor.charAt(at) == '[') {
                at++;
            }
            at = descriptor.charAt(at) == 'L' ? descriptor.indexOf(';', at) + 1 : at + 1;
            types.add(descriptor.substring(from, at));
        }
        return types;
    }
}
