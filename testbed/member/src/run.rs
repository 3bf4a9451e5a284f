// SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
// SPDX-License-Identifier: GPL-3.0-or-later

//! Process startup and shutdown.

use std::net::Ipv4Addr;
use std::sync::atomic::Ordering;
use std::sync::{Arc, OnceLock};
use std::time::Duration;

use tokio::net::TcpListener;
use tokio::signal::unix::{Signal, SignalKind, signal};
use tracing_subscriber::EnvFilter;

use crate::app::App;
use crate::engine::tenant_listeners::TenantListeners;
use crate::faults::Faults;
use crate::gate::{BlockableListener, RemoteAddress};
use crate::settings::{self, Environment, Roles, Settings, Shape};
use crate::{admin, api, broker, entry, first_start, grpc, health, reach, watchdog};

const SHUTDOWN_TIMEOUT: Duration = Duration::from_secs(5);

/// The `fault` subcommand.
pub fn fault(args: &[String]) -> Result<String, String> {
    admin::run_fault_command(args, settings::admin_port()?)
}

/// Runs a member until it receives a stop signal or hits a fatal error.
pub fn serve(args: &[String]) -> Result<(), String> {
    let env = Environment::read()?;
    let faults = Arc::new(Faults::parse(&env.fault)?);
    TenantListeners::set_in_record(faults.is_active("other_node_record"));
    let panics_on_bad_config = env.shape != Shape::Contract;
    let settings = match Settings::read(args, env) {
        // RobustMQ panics on an invalid configuration, which gives exit code 101.
        Err(error) if panics_on_bad_config => panic!("{error}"),
        read => read?,
    };
    log_to_stdout(&settings)?;
    let runtime = tokio::runtime::Runtime::new().map_err(|e| e.to_string())?;
    // RobustMQ 0.4 waits for blocking tasks, such as a held snapshot build, until its watchdog exits.
    let exit_timeout = Duration::from_secs(if settings.shape == Shape::V0_4 { 20 } else { 0 });
    let outcome = runtime.block_on(run_until_signal(settings, faults));
    runtime.shutdown_timeout(exit_timeout);
    outcome
}

fn log_to_stdout(settings: &Settings) -> Result<(), String> {
    let Some(level) = &settings.log_level else { return Ok(()) };
    let filter =
        EnvFilter::try_new(format!("{level},openraft=warn,hickory_net=warn")).map_err(|e| format!("log level: {e}"))?;
    tracing_subscriber::fmt().with_env_filter(filter).with_ansi(false).init();
    tracing::info!(version = settings.version, shape = ?settings.shape, id = settings.id, "starting");
    Ok(())
}

async fn run_until_signal(settings: Settings, faults: Arc<Faults>) -> Result<(), String> {
    let mut stop = StopSignals::listen(settings.stops_on_sigterm)?;
    let app = OnceLock::new();
    tokio::select! {
        outcome = start_and_serve(settings, faults, &app) => outcome,
        () = stop.wait() => {
            tracing::info!("stopping");
            if let Some(app) = app.get() {
                stop_raft_groups(app).await;
            }
            Ok(())
        }
    }
}

async fn start_and_serve(settings: Settings, faults: Arc<Faults>, slot: &OnceLock<Arc<App>>) -> Result<(), String> {
    if faults.is_active("exit_at_start") {
        return Err("exit_at_start: told to fail".into());
    }
    if let Some(seconds) = faults.value("slow_start", 30) {
        tokio::time::sleep(Duration::from_secs(seconds)).await;
    }
    let listen_error = |e: std::io::Error| format!("cannot listen: {e}");
    let admin = TcpListener::bind((Ipv4Addr::LOCALHOST, settings.admin_port)).await.map_err(listen_error)?;
    let grpc =
        BlockableListener::bind(&settings.bind, settings.grpc_port, faults.clone()).await.map_err(listen_error)?;
    let http = match settings.shape {
        // RobustMQ v0.1 has an HTTP port setting but does not listen on the port.
        Shape::V0_1 => None,
        _ => Some(
            BlockableListener::bind(&settings.bind, settings.http_port, faults.clone()).await.map_err(listen_error)?,
        ),
    };
    let app = Arc::new(App::start(settings, faults).await?);
    let _ = slot.set(app.clone());
    if let Roles::Broker(mqtt) = &app.settings.roles {
        tokio::try_join!(
            admin::serve(app.clone(), admin),
            grpc::serve(app.clone(), grpc),
            serve_http(app.clone(), http),
            broker::serve(app.clone(), mqtt),
        )?;
        return Ok(());
    }
    if app.settings.stores_node_id() {
        first_start::write_config_files(&app.settings, &app.faults).map_err(|e| format!("first start: {e}"))?;
    }
    let has_data = entry::has_data(&app).await?;
    if app.settings.shape == Shape::V0_1 && !has_data {
        entry::bootstrap_with_all_nodes(&app).await?;
    }
    tokio::spawn(reach::watch(app.clone()));
    tokio::spawn(watchdog::watch(app.clone()));
    tokio::try_join!(
        admin::serve(app.clone(), admin),
        grpc::serve(app.clone(), grpc),
        serve_http(app.clone(), http),
        enter_and_serve_clients(&app, has_data),
    )?;
    Ok(())
}

async fn enter_and_serve_clients(app: &Arc<App>, has_data: bool) -> Result<(), String> {
    entry::enter(app, has_data).await?;
    let Roles::Standalone(mqtt) = &app.settings.roles else { return Ok(()) };
    broker::serve_clients(app.clone(), mqtt).await
}

async fn serve_http(app: Arc<App>, gate: Option<BlockableListener>) -> Result<(), String> {
    let Some(gate) = gate else { return Ok(()) };
    let routes = match app.settings.shape {
        Shape::V0_4 => api::routes(app),
        Shape::Contract | Shape::V0_1 => health::routes(app),
    };
    let service = routes.into_make_service_with_connect_info::<RemoteAddress>();
    axum::serve(gate, service).await.map_err(|e| format!("HTTP server: {e}"))
}

/// Marks the member as not ready and then stops raft. Leadership is not transferred; the peers detect the loss
/// themselves.
async fn stop_raft_groups(app: &App) {
    app.stopping.store(true, Ordering::Relaxed);
    let all = futures_util::future::join_all(app.groups.iter().map(|group| group.raft.shutdown()));
    if tokio::time::timeout(SHUTDOWN_TIMEOUT, all).await.is_err() {
        tracing::warn!("the engine did not stop in time");
    }
}

struct StopSignals {
    interrupt: Signal,
    terminate: Signal,
    stops_on_sigterm: bool,
}

impl StopSignals {
    fn listen(stops_on_sigterm: bool) -> Result<Self, String> {
        let signals = |kind| signal(kind).map_err(|e| format!("signals: {e}"));
        let (interrupt, terminate) = (signals(SignalKind::interrupt())?, signals(SignalKind::terminate())?);
        Ok(Self { interrupt, terminate, stops_on_sigterm })
    }

    async fn wait(&mut self) {
        loop {
            tokio::select! {
                _ = self.interrupt.recv() => return,
                _ = self.terminate.recv() => {
                    if self.stops_on_sigterm {
                        return;
                    }
                }
            }
        }
    }
}
