package dev.reknit.runtime.durable.lifecycle;

/** Creates the runtime's side of an object, with the journal mode and the extensions that its class needs. */
@FunctionalInterface
public interface ObjectAssembly {
    DurableObject assemble(NewObject object, DurableStore store);
}
