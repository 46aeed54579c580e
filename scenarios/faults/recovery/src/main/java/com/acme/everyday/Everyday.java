package com.acme.everyday;

import dev.reknit.programs.Program;
import dev.reknit.programs.Step;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/** One run of the program that uses all classes of this package. */
public final class Everyday implements Program {
    private static final ExecutorService POOL = Executors.newFixedThreadPool(2, task -> {
        Thread thread = new Thread(task, "pool");
        thread.setDaemon(true);
        return thread;
    });

    private final Prices prices = new Prices();
    private final Uses<Catalog> catalog = new CatalogUses();
    private final OrderUses<OrderBook> main = orders("main");
    private final OrderUses<OrderBook> other = orders("other");
    private final List<Uses<?>> all = List.of(
            catalog,
            main,
            other,
            new BoardUses(),
            new BankUses(Bank.Place.NORTH, catalog::object),
            new BankUses(Bank.Place.SOUTH, catalog::object),
            new MeterUses(POOL),
            new DiaryUses(),
            OrderUses.ofAuction(prices),
            new GameUses(),
            new WarehouseUses(),
            new PlotUses(),
            new KitchenUses(),
            new GarageUses(),
            new OfficeUses(prices));

    /** Called by reflection. */
    public Everyday() {
        other.within("main", main::object);
    }

    private OrderUses<OrderBook> orders(String market) {
        return new OrderUses<>("OrderBook", market, each -> new OrderBook(each, prices));
    }

    /**
     * Returns the objects that an object depends on. Banks depend on the catalogue, and one order book is used within
     * calls on the other order book.
     */
    @Override
    public List<Integer> needs(int object) {
        return object == 4 || object == 5 ? List.of(0) : object == 2 ? List.of(1) : List.of();
    }

    @Override
    public int objects() {
        return all.size();
    }

    @Override
    public String made(int object) {
        return all.get(object).made();
    }

    @Override
    public List<Use> uses(int object) {
        return all.get(object).uses();
    }

    @Override
    public Object object(int object) {
        return all.get(object).object();
    }

    @Override
    public void play(Step step) throws Exception {
        all.get(step.object()).play(step.use(), step.a(), step.b());
    }

    @Override
    public void forget() {
        all.forEach(Uses::forget);
    }

    @Override
    public void servicesAreDown() {
        prices.close();
    }

    /** The catalogue and the first order book cannot be renewed, because other objects refer to them. */
    @Override
    public boolean isRenewable(int object) {
        return object > 1;
    }

    @Override
    public void renew(int object) {
        all.get(object).renew();
    }

    @Override
    public void forget(int object) {
        all.get(object).forget();
    }

    @Override
    public boolean isRefusal(Throwable thrown) {
        return thrown instanceof Refused;
    }
}
