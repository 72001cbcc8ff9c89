-- Stands for the work of a statement. Every database inherits it from template1.
CREATE FUNCTION work(ms float8) RETURNS text LANGUAGE plpgsql AS $$
BEGIN
    PERFORM pg_sleep(ms / 1000 * current_setting('faults.slow')::float8);
    RETURN 'ok';
END $$;
