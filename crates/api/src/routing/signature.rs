//! Reads what a route takes and gives from its handler's signature, so that the description cannot disagree with the handler.
//!
//! Every argument is an [`Argument`], and the result is a [`Described`] answer. `web::Payload` and `HttpResponse` are neither,
//! because they say nothing about their content: see [`crate::routing::body`] and [`crate::routing::answer`]. The traits hold only constants, so
//! they add no code to a route.

use std::any::Any;

use actix_web::dev::Payload;
use actix_web::{FromRequest, HttpRequest, HttpResponse, Responder, web};
use futures_util::future::LocalBoxFuture;
use schemars::{JsonSchema, Schema, SchemaGenerator};

use crate::auth::who::Who;
use crate::routing::body::{FormBody, LongJson, RawBody};
use crate::routing::json::Json;

pub type SchemaOf = fn(&mut SchemaGenerator) -> Schema;

/// The schema of a body or an answer. It is only needed to write `docs/openapi.json`, which the server embeds, so a release
/// build leaves its code out.
pub(crate) const fn documented<T: JsonSchema>() -> SchemaOf {
    #[cfg(debug_assertions)]
    return SchemaGenerator::subschema_for::<T>;
    #[cfg(not(debug_assertions))]
    return |_| true.into();
}

/// The part of a request that an argument reads.
#[derive(Clone, Copy, Debug)]
pub enum Input {
    /// Nothing that the description shows.
    Context,
    /// For each parameter of the path, whether it is an integer. The others are strings.
    Path(&'static [bool]),
    Query(SchemaOf),
    Body(Body),
}

/// What a request holds.
#[derive(Clone, Copy, Debug)]
pub enum Body {
    /// JSON of this schema.
    Json(SchemaOf),
    /// The same, or its fields as a browser sends a form.
    Form(SchemaOf),
    /// The bytes of a file.
    File,
}

/// What a success holds.
#[derive(Clone, Copy, Debug)]
pub enum Content {
    Json(SchemaOf),
    /// JSON: `done` with 200, or `started` with 202.
    Job {
        done: SchemaOf,
        started: SchemaOf,
    },
    /// JSON that is described elsewhere.
    Document,
    Text,
    /// A file of one of these media types.
    File(&'static [&'static str]),
    Nothing,
    WebSocket,
}

/// An argument of a handler.
pub trait Argument {
    const INPUT: Input;
}

impl<T> Argument for web::Data<T> {
    const INPUT: Input = Input::Context;
}

impl Argument for HttpRequest {
    const INPUT: Input = Input::Context;
}

impl Argument for Who {
    const INPUT: Input = Input::Context;
}

impl<T: PathParameter> Argument for web::Path<T> {
    const INPUT: Input = Input::Path(&[T::IS_INTEGER]);
}

impl<A: PathParameter, B: PathParameter> Argument for web::Path<(A, B)> {
    const INPUT: Input = Input::Path(&[A::IS_INTEGER, B::IS_INTEGER]);
}

impl<T: JsonSchema> Argument for web::Query<T> {
    const INPUT: Input = Input::Query(SchemaGenerator::subschema_for::<T>);
}

impl<T: JsonSchema> Argument for Json<T> {
    const INPUT: Input = Input::Body(Body::Json(documented::<T>()));
}

impl<T: JsonSchema> Argument for LongJson<T> {
    const INPUT: Input = Json::<T>::INPUT;
}

impl<T: JsonSchema> Argument for FormBody<T> {
    const INPUT: Input = Input::Body(Body::Form(documented::<T>()));
}

impl Argument for RawBody {
    const INPUT: Input = Input::Body(Body::File);
}

/// A parameter of a path.
pub trait PathParameter {
    const IS_INTEGER: bool;
}

impl PathParameter for String {
    const IS_INTEGER: bool = false;
}

impl PathParameter for i64 {
    const IS_INTEGER: bool = true;
}

impl PathParameter for u64 {
    const IS_INTEGER: bool = true;
}

/// What a handler returns.
pub trait Described {
    const CONTENT: Content;
}

impl<T: Described, E> Described for Result<T, E> {
    const CONTENT: Content = T::CONTENT;
}

/// An async function whose signature describes its route.
pub trait Handler<A>: Any + Send + Sync {
    const INPUTS: &'static [Input];
    const CONTENT: Content;

    /// Lets `handler`, which is a `Self`, answer a request. A constant table can hold its handlers only as `dyn Any`.
    fn call(handler: &'static dyn Any, request: HttpRequest, payload: Payload) -> Response;
}

/// The answer of any handler. With its type erased, actix's services are compiled once instead of for each route.
pub type Response = LocalBoxFuture<'static, Result<HttpResponse, actix_web::Error>>;

macro_rules! handlers {
    ($(($($name:ident $argument:ident)*))*) => {$(
        impl<H, F, $($name: Argument + FromRequest + 'static),*> Handler<($($name,)*)> for H
        where
            H: Fn($($name),*) -> F + Send + Sync + 'static,
            F: Future<Output: Described + Responder> + 'static,
        {
            const INPUTS: &'static [Input] = &[$($name::INPUT),*];
            const CONTENT: Content = <F::Output as Described>::CONTENT;

            fn call(handler: &'static dyn Any, request: HttpRequest, mut _payload: Payload) -> Response {
                let handler: &Self = handler.downcast_ref().expect("an endpoint keeps both together");
                Box::pin(async move {
                    $(let $argument = $name::from_request(&request, &mut _payload).await.map_err(Into::into)?;)*
                    Ok(handler($($argument),*).await.respond_to(&request).map_into_boxed_body())
                })
            }
        }
    )*};
}

handlers! { () (A a) (A a B b) (A a B b C c) (A a B b C c D d) (A a B b C c D d E e) (A a B b C c D d E e G g) }
